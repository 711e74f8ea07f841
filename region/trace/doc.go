// Package trace logs the way of a request that has a sampled W3C traceparent, at level info.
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
// The line committed joins the trace id to the number of the entry. Peers learn only that the entry is traced, from a header of
// its message in the stream (docs/decisions/034).
//
// No line has a key, a value, a token or the tracestate. Two limits bound the lines of a process: Tracer limits
// requests, and Limited the lines about entries.
package trace
