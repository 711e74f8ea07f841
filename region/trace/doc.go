// Package trace logs, at level info, each step of a request that has a sampled W3C traceparent.
//
//	router     routed      trace=… method=PUT route=/profile/{key} to=us
//	us         requested   trace=… method=PUT route=/profile/{key}
//	us         committed   trace=… origin=us epoch=1 seq=42
//	us         answered    trace=… status=200
//	router     answered    trace=… status=200
//	us         shipped     origin=us epoch=1 seq=42
//	eu         received    origin=us epoch=1 seq=42
//	eu         merged      origin=us epoch=1 seq=42
//
// The "committed" line links the trace id to the entry's sequence number. Peers learn only that the entry is traced,
// from a header of its stream message (decision 034).
//
// No logged line contains a record's key or value, a token, or the tracestate header. Two rate limits bound the output
// of a process. Tracer limits the number of traced requests, and NewRateLimitedLogger limits the lines about replicated log
// entries.
package trace
