package importer

import (
	"cmp"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	defaultTimeout = 10 * time.Second

	minChunkRows  = 16
	maxChunkRows  = 1000 // the limit of one read
	maxChunkBytes = 1 << 20
	// maxRunningChunks lets the round trips of handles overlap, and leaves half of a region's 16 batch slots to others.
	maxRunningChunks = 8
)

// chunk is a group of consecutive rows that are imported together.
type chunk struct {
	maxRows int
	records []*record
	bytes   int
	task    errgroup.Group
	took    time.Duration
	missing int // the lowest total size of the changes that an attempt has found
}

// nextMaxRows returns the size of the chunk that follows c, which has ended. A busy region leaves an import only a tenth
// of its writer's time, so chunks start small, and grow until they take half of the timeout.
func (c *chunk) nextMaxRows(timeout time.Duration) int {
	factor := min(8, float64(cmp.Or(timeout, defaultTimeout)/2)/float64(max(1, c.took)))
	return min(max(minChunkRows, int(float64(len(c.records))*factor)), maxChunkRows)
}
