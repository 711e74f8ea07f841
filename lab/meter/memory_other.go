//go:build !linux

package meter

import (
	"context"

	"github.com/shirou/gopsutil/v4/process"
)

// memory returns all resident bytes of the process p as private memory. Only Linux reports shared memory separately, so
// on other systems it is counted again for each process that maps it.
func memory(ctx context.Context, p *process.Process) (own, shared int64, err error) {
	info, err := p.MemoryInfoWithContext(ctx)
	if err != nil {
		return 0, 0, err
	}
	return int64(info.RSS), 0, nil
}
