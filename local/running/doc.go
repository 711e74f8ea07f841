// Package running detects whether Pangea is running as local processes or as containers. Both use the same ports, so
// only one can run at a time.
package running
