// Package atomicfile replaces files so that neither a reader nor a crash finds a partial one.
package atomicfile
