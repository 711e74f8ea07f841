package stack

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/pangea-db/pangea/chaos"
)

// DamageStream kills a region's process, damages its stream files, and restarts it without waiting for readiness.
func (s *Stack) DamageStream(ctx context.Context, region string, how chaos.StreamDamage) error {
	if _, err := s.topo.Region(region); err != nil {
		return err
	}
	if len(s.topo.NATS.URL) > 0 {
		return fmt.Errorf("the stream of %s is in a NATS cluster, which is not Pangea's to harm", region)
	}
	if how == chaos.DamageRollback {
		if err := s.checkSavedCopyExists(region); err != nil {
			return err
		}
	}
	return s.withProcessesKilledThenRestart(ctx, []string{"region-" + region}, func() error {
		switch how {
		case chaos.DamageTruncate:
			return s.modifyNewestStreamFile(region, truncateTail)
		case chaos.DamageCorrupt:
			return s.modifyNewestStreamFile(region, corruptOneByte)
		case chaos.DamageRollback:
			return s.restoreStream(ctx, region)
		}
		return os.RemoveAll(s.statePath(region))
	})
}

// modifyNewestStreamFile rewrites the newest message block file of a region's NATS stream with the given function. It does
// nothing if there is no such file.
func (s *Stack) modifyNewestStreamFile(region string, change func([]byte) []byte) error {
	blocks, err := filepath.Glob(s.statePath(region, "stream", "jetstream", "*", "streams", "*", "msgs", "*.blk"))
	if err != nil || len(blocks) == 0 {
		return err
	}
	newest := slices.MaxFunc(blocks, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }) // compare lengths first, so that 10.blk sorts after 9.blk
	content, err := os.ReadFile(newest)
	if err != nil {
		return err
	}
	return os.WriteFile(newest, change(content), 0o600)
}

// truncateTail drops the last 1,000 bytes of b, simulating writes lost in a power failure.
func truncateTail(b []byte) []byte { return b[:max(0, len(b)-1000)] }

func corruptOneByte(b []byte) []byte {
	if len(b) > 0 {
		b[len(b)/2] ^= 0xff
	}
	return b
}
