// Package traceparent reads the headers traceparent and tracestate of W3C Trace Context. Pangea records no spans, so
// it passes both on unchanged, as the specification asks of a proxy.
package traceparent
