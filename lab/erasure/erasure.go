package erasure

import (
	"context"
	"errors"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/people"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), whose log_age and
idempotency are -age. Under load it writes -people with records of every class, names, conflicts and
stored responses, each with a marker that occurs nowhere else, and makes a backup of eu. It erases every
tenth person: half of them without faults, and half while ap is cut off and takes more writes for
them, us is killed, and eu is restored from the backup.

Before the orders, and as soon as one is done, it searches all tables, logs, stream files, snapshots
and log lines of every region. It exits with 1 if it finds no markers before, or any of an erased
person after; if a record, name or conflict of another person is missing; or if regions differ.

Then it sends -log-rate to two more stacks, with the default log_age and with -age, and measures what
their logs take on disk. It exits with 1 if the second keeps an entry for longer than -age, under load
or when it is quiet.

For example: pangea exp erasure, or pangea exp erasure -short`

// Experiment returns the experiment that checks the erasure of personal data.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "erasure",
		Usage: "erase people while regions fail, and search every region for what is left of them",
		Help:  help,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "people", Value: 1000, Usage: "how many are written; a tenth is erased", Validator: experiment.Between(20, people.MaxPeople)},
			&cli.DurationFlag{Name: "age", Value: time.Minute, Usage: "log_age and idempotency of the world", Validator: validateLogAge},
			&cli.FloatFlag{Name: "rate", Value: 100, Usage: "other operations per second on all regions together", Validator: experiment.AtLeast(1.0)},
			&cli.FloatFlag{Name: "log-rate", Value: 8000, Usage: "writes per second on all regions together while the logs are measured", Validator: experiment.AtLeast(1.0)},
			&cli.DurationFlag{Name: "log-duration", Value: 3 * time.Minute, Usage: "how long each stack gets them, in whole seconds", Validator: validateLoadDuration},
		},
		ShortRunFlags:     map[string]string{"people": "40", "age": "20s", "rate": "30", "log-rate": "300", "log-duration": "5s"},
		EstimatedDuration: 12 * time.Minute, EstimatedShortDuration: 2 * time.Minute,
		Run: run,
	}
}

func validateLogAge(age time.Duration) error {
	if age < 20*time.Second || age > 10*time.Minute {
		return errors.New("want 20s to 10m: the experiment waits for it several times")
	}
	return nil
}

// validateLoadDuration rejects a load so long that log entries would outlive the default retention time.
func validateLoadDuration(d time.Duration) error {
	if d > 5*time.Minute {
		return errors.New("want 5m at most")
	}
	return load.ValidateDuration(d)
}

// The region that each fault is injected into.
const partitionedRegion, killedRegion, restoredRegion = "ap", "us", "eu"

// erasureResults holds the measurements of one run.
type erasureResults struct {
	Rounds                         []*erasureRound                `json:"rounds"`
	RetainedMarkerCountsByLocation map[string]int                 `json:"others"`    // markers (unique test strings) of people who were not erased, counted by storage location at the end
	ErasedDataFound                []string                       `json:"left"`      // traces of erased people found by the final search
	ExpectedRecordCount            int                            `json:"sought"`    // number of records that must survive because their owners were not erased
	MissingRecords                 []string                       `json:"missing"`   // expected records and handles that were not found
	ConflictsBeforeAndAfter        [2]int                         `json:"conflicts"` // stored write conflicts of people who were not erased, counted before and after the erasures
	HistoryCheck                   *experiment.HistoryCheckResult `json:"told"`
	LogUsage                       []*logDiskUsage                `json:"logs"`
}

// experimentRun is the state of one run of the experiment.
type experimentRun struct {
	*experiment.World
	erasureResults
	people                              *people.People
	personsNotErased                    []int
	roundWithoutFaults, roundWithFaults *erasureRound
}

func run(ctx context.Context, l *experiment.Lab) error {
	for _, name := range []string{partitionedRegion, killedRegion, restoredRegion} {
		if _, err := l.BaseTopology().Region(name); err != nil {
			return err
		}
	}
	if err := load.InstallWrk(ctx, func(note string) { l.Logf("%s", note) }); err != nil {
		return err
	}
	t := newExperimentRun(l)
	err := t.run(ctx, l)
	if err != nil {
		return err
	}
	steadyLoad := load.Load{Rate: l.Float("log-rate"), Duration: l.Duration("log-duration"), Operation: load.Put, RowsPerRequest: 1, Connections: 256, Seed: l.Int("seed")}
	if t.LogUsage, err = measureLogSizes(ctx, l, steadyLoad); err != nil {
		return err
	}
	r := t.buildRecord()
	addLogSizeResults(r, steadyLoad, t.LogUsage[0], t.LogUsage[1])
	return l.SaveRecord(r)
}

// run performs the erasures in a fresh world, under a background load whose history is checked.
func (t *experimentRun) run(ctx context.Context, l *experiment.Lab) error {
	world := *l.BaseTopology()
	world.Retention.LogAge, world.Retention.IdempotencyKeyTTL = l.Duration("age"), l.Duration("age")
	return l.WithWorld(ctx, &world, func(w *experiment.World) (err error) {
		t.World, w.HasOtherWriters, w.RegionsLosingDisks[restoredRegion] = w, true, true
		others := w.NewLoadConfig("erasure", "counter=3,profile=2,tags=2,prefs=2,handle=1,text=1")
		others.Workload.KeysPerClass, others.AckLevel = 1000, "peer"
		t.HistoryCheck, err = w.RecordAndCheckHistory(ctx, others, func(recording experiment.HistoryRecording) error {
			return recording.SendLoadsDuring(ctx, t.measure, others)
		})
		return err
	})
}

// newExperimentRun assigns every tenth person to one of the two rounds of erasure. All other people are retained.
func newExperimentRun(l *experiment.Lab) *experimentRun {
	t := &experimentRun{people: people.New(l.Seed()), roundWithoutFaults: &erasureRound{Name: "without faults"}, roundWithFaults: &erasureRound{Name: "under faults"}}
	t.Rounds = []*erasureRound{t.roundWithoutFaults, t.roundWithFaults}
	for person := range l.Int("people") {
		if r := t.Rounds[person/10%2]; person%10 == 0 {
			r.persons = append(r.persons, person)
		} else {
			t.personsNotErased = append(t.personsNotErased, person)
		}
	}
	return t
}
