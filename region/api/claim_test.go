package api_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/service"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// alwaysRollingBack reports one more rollback of the database each time that it is asked.
type alwaysRollingBack struct {
	service.ReplicationProgress
	count atomic.Uint64
}

func (p *alwaysRollingBack) DatabaseRollbackCount() uint64 { return p.count.Add(1) }

// A 503 would tell the sender that nothing was written, and it would send the claims again.
func TestClaim_IsNotRefusedAfterItTookEffect(t *testing.T) {
	base := listen(t, build(t, fakeregion.New("us"), api.Config{}, func(b *api.Backends) {
		b.Positions = &alwaysRollingBack{ReplicationProgress: b.Positions}
	}))
	step{Do: "POST /claim", Body: `[{"name":"a/b","claimant":"c"}]`, Status: 200, Raw: `"claimant":"c"`}.run(t, base, strings.NewReplacer())
}
