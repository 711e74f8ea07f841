package meter

import (
	"context"

	"github.com/shirou/gopsutil/v4/process"
)

// memory returns the private and the shared resident bytes of p.
func memory(ctx context.Context, p *process.Process) (own, shared int64, err error) {
	info, err := p.MemoryInfoExWithContext(ctx)
	if err != nil {
		return 0, 0, err
	}
	return int64(info.RSS - info.Shared), int64(info.Shared), nil
}
