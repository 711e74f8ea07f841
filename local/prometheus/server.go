package prometheus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/probe"
)

type Config struct {
	ConfigFile string // path of the Prometheus configuration file
	DataDir    string // directory for data and the log; created if missing
	Address    string // listen address, as host:port
}

type Server struct {
	cfg            Config
	executablePath string
}

// New validates the configuration; it starts nothing.
func New(cfg Config, p ExecutablePaths) (*Server, error) {
	if cfg.ConfigFile == "" || cfg.DataDir == "" || cfg.Address == "" || p.Prometheus == "" {
		return nil, errors.New("prometheus: ConfigFile, DataDir, Address and a program must be set")
	}
	return &Server{cfg: cfg, executablePath: p.Prometheus}, nil
}

const (
	retention   = "7d"             // how long Prometheus keeps samples
	stopTimeout = 10 * time.Second // time between SIGTERM and SIGKILL
)

// Run runs Prometheus until ctx is canceled, and returns an error if it exits earlier.
func (s *Server) Run(ctx context.Context) error {
	if err := os.MkdirAll(s.cfg.DataDir, 0o755); err != nil {
		return fmt.Errorf("make the directory of Prometheus: %w", err)
	}
	file := filepath.Join(s.cfg.DataDir, "prometheus.log")
	log, err := os.Create(file)
	if err != nil {
		return fmt.Errorf("open the log of Prometheus: %w", err)
	}
	defer log.Close()
	cmd := exec.CommandContext(ctx, s.executablePath, "--config.file="+s.cfg.ConfigFile, "--web.listen-address="+s.cfg.Address,
		"--storage.tsdb.path="+filepath.Join(s.cfg.DataDir, "data"), "--storage.tsdb.retention.time="+retention)
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // its own process group keeps Ctrl-C from signaling Prometheus directly
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopTimeout
	err = cmd.Run()
	if ctx.Err() != nil {
		return nil
	}
	if err == nil {
		err = errors.New("it stopped by itself")
	}
	said, _ := os.ReadFile(file) // best effort: the log only adds detail to the error
	lines := bytes.Split(bytes.TrimSpace(said), []byte("\n"))
	return fmt.Errorf("prometheus has ended: %w: %s", err, lines[len(lines)-1])
}

// Ready returns nil if Prometheus is ready for queries.
func (s *Server) Ready(ctx context.Context) error { return probe.Get(ctx, s.URL()+"/-/ready") }

func (s *Server) URL() string { return "http://" + s.cfg.Address }
