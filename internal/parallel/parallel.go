// Package parallel runs a function concurrently on the elements of a slice.
package parallel

import "sync"

// ForEach calls do for each item and its index, each in its own goroutine, and waits for all calls to return.
func ForEach[T any](items []T, do func(i int, item T)) {
	var calls sync.WaitGroup
	for i, item := range items {
		calls.Go(func() { do(i, item) })
	}
	calls.Wait()
}
