// Package metrics stores a node's own measurements for INFO, LATENCY and SLOWLOG. It does no locking.
//
//	var took metrics.Histogram
//	took.Add(1500) // nanoseconds
//	median := took.Quantile(50)
package metrics
