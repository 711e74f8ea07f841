package program_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/region/topology"
)

// serviceKey is set for a process that is a service instead of the tests.
const serviceKey = "PANGEA_TEST_IS_A_SERVICE"

func TestMain(m *testing.M) {
	if os.Getenv(serviceKey) != "" {
		os.Args = os.Args[:1]
		program.Main(service())
	}
	os.Exit(m.Run())
}

// service logs each line that it gets, and then acknowledges it. The end of the lines is an error.
func service() *cli.Command {
	response := func(_ context.Context, _ *cli.Command, log *slog.Logger, _ *topology.ReloadFeed) error {
		for in := bufio.NewScanner(os.Stdin); in.Scan(); {
			log.Info(in.Text())
			fmt.Println(in.Text())
		}
		return io.EOF
	}
	return &cli.Command{
		Name:   "service",
		Flags:  []cli.Flag{&cli.StringFlag{Name: "log-level", Value: "info"}},
		Action: func(ctx context.Context, c *cli.Command) error { return program.Serve(ctx, c, response) },
	}
}

// A service goes on when the reader of its log is gone, and when it stands still. Who reads on gets the lines that
// were kept, and the number of the others. Who was late gets the last line too, which says why the service has ended.
func TestServe_OutlastsTheReaderOfItsLog(t *testing.T) {
	const size, many = 1000, 2000 // more than a pipe and the service keep together
	for what, use := range map[string]func(t *testing.T, log *os.File, ask func(), end func()){
		"is gone": func(t *testing.T, log *os.File, ask, end func()) {
			log.Close()
			ask()
			end()
		},
		"is late": func(t *testing.T, log *os.File, ask, end func()) {
			for range 100 { // more than a pipe holds
				ask()
			}
			read := make(chan string)
			go func() {
				text, _ := io.ReadAll(log)
				read <- string(text)
			}()
			end()
			if text := <-read; !strings.HasSuffix(text, "\nservice: EOF\n") || strings.Count(text, "msg=") != 100 {
				t.Errorf("%d lines, and the last is %q", strings.Count(text, "\n"), text[max(0, len(text)-100):])
			}
		},
		"stands still": func(t *testing.T, log *os.File, ask, end func()) {
			for range many {
				ask()
			}
			read := bufio.NewReader(log)
			kept := 0
			for ; ; kept++ {
				line, err := read.ReadString('\n')
				if err != nil {
					t.Fatal(err)
				}
				if strings.Contains(line, "dropped") {
					if want := fmt.Sprintf("lines=%d\n", many-kept); !strings.HasSuffix(line, want) || kept < 1000 {
						t.Errorf("%d lines, and then %q, want %q", kept, line, want)
					}
					break
				}
			}
			for range many { // its last error meets a full pipe too
				ask()
			}
			end()
		},
	} {
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			log, stderr, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			defer log.Close()
			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			defer stop()
			s := exec.CommandContext(ctx, os.Args[0])
			s.Env = append(os.Environ(), serviceKey+"=1")
			s.Stderr = stderr
			in, _ := s.StdinPipe()
			out, _ := s.StdoutPipe()
			if err := s.Start(); err != nil {
				t.Fatal(err)
			}
			stderr.Close()
			line, responses := strings.Repeat("x", size), bufio.NewReader(out)
			ask := func() {
				fmt.Fprintln(in, line)
				if _, err := responses.ReadString('\n'); err != nil {
					t.Fatalf("it has ended: %v, %v", err, s.Wait())
				}
			}
			use(t, log, ask, func() {
				in.Close()
				if err := s.Wait(); s.ProcessState.ExitCode() != 1 {
					t.Errorf("it ended by %v, want exit code 1", err)
				}
			})
		})
	}
}
