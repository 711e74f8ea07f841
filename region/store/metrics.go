package store

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/metric"
)

type metrics struct{ prefetches, droppedPrefetches prometheus.Counter }

func (s *Store) registerMetrics(reg prometheus.Registerer) {
	prefetches := metric.CounterVec(reg, "pangea_prefetches_total", "Records that were read ahead of the writer (done), or left to it under overload (dropped).", "result")
	s.metrics = metrics{prefetches.WithLabelValues("done"), prefetches.WithLabelValues("dropped")}
	metric.GaugeFunc(reg, "pangea_data_cold", "1 while reads wait for the disk, and writes are therefore prefetched.", func() float64 { return metric.Bool(s.cold.isCold()) })
	metric.GaugeFunc(reg, "pangea_database_read_only", "1 while the database is read-only.", func() float64 { return metric.Bool(s.owner.Health().IsReadOnly) })
	metric.GaugeFunc(reg, "pangea_database_refuses_connections", "1 while new connections to the database keep failing.", func() float64 { return metric.Bool(s.owner.Health().ConnectError != nil) })
	metric.CounterFunc(reg, "pangea_cache_hits_total", "Lookups of readers and of the writer that the row cache has answered.", func() float64 { return float64(s.cache.Stats().Hits) })
	metric.CounterFunc(reg, "pangea_cache_misses_total", "Lookups of readers and of the writer that needed a query or a prefetch.", func() float64 { return float64(s.cache.Stats().Misses) })
	metric.GaugeFunc(reg, "pangea_cache_bytes", "Estimated memory of the row cache. The flag -cache-size limits it.", func() float64 { return float64(s.cache.Stats().Bytes) })
}
