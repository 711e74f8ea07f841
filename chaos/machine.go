package chaos

import "context"

// LocalProcesses is an optional extension of Processes, with operations that need direct access to processes and files.
// A stack in containers does not implement it.
type LocalProcesses interface {
	// StartWithoutWaiting starts or resumes a process without waiting for it to become ready.
	StartWithoutWaiting(ctx context.Context, processName string) error
	// StallCommits blocks or delays the commits of a region's database until ResumeCommits is called or Postgres restarts.
	StallCommits(ctx context.Context, region string, mode StallMode) error
	ResumeCommits(ctx context.Context, region string) error
	CommitsStalled(region string) bool
	// SaveDisks makes a point-in-time copy of a region's database and stream.
	SaveDisks(ctx context.Context, region string) error
	// RestoreDisks replaces a running region's database with the copy made by SaveDisks. With wholeMachine, it also
	// restores the NATS stream and restarts the region. It does not wait for readiness.
	RestoreDisks(ctx context.Context, region string, wholeMachine bool) error
	// DamageStream kills a region, damages its stream files, and restarts the region without waiting for readiness.
	DamageStream(ctx context.Context, region string, how StreamDamage) error
	// FillDisk uses up the free space on a region's database disk until FreeDisk is called. It fails on a shared disk.
	FillDisk(region string) error
	FreeDisk(region string) error
	// SwapRegionExecutable restarts a region with the given executable. An empty path selects the default.
	SwapRegionExecutable(ctx context.Context, region, program string) error
}

func (w *World) localProcesses() (LocalProcesses, error) {
	if m, ok := w.Processes.(LocalProcesses); ok {
		return m, nil
	}
	return nil, usageErrorf("this works on the processes of `pangea up` only, and not on containers")
}

// parseLocalRegion is like parseRegion, and also returns the stack's LocalProcesses. It fails for a stack in
// containers.
func (w *World) parseLocalRegion(args []string) (region string, m LocalProcesses, err error) {
	if region, err = w.parseRegion(args); err == nil {
		m, err = w.localProcesses()
	}
	return region, m, err
}
