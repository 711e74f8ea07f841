// Package trend tests whether a time series rises, and computes summary statistics. It does no I/O.
//
// Samples of lag or memory are autocorrelated, so the confidence interval of a slope uses the effective sample size.
// Otherwise a random walk would appear to rise. With too few samples there is no confidence interval, and the series
// does not count as flat.
package trend
