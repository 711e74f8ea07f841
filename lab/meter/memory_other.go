//go:build !linux

package meter

import (
	"context"

	"github.com/shirou/gopsutil/v4/process"
)

// memory returns the resident bytes of p as private. Only Linux reports shared memory separately, so here it counts
// once per process.
func memory(ctx context.Context, p *process.Process) (own, shared int64, err error) {
	info, err := p.MemoryInfoWithContext(ctx)
	if err != nil {
		return 0, 0, err
	}
	return int64(info.RSS), 0, nil
}
