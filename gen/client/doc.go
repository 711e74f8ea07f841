// Package client is a lean HTTP/1.1 client for one host: persistent connections,
// requests written from one buffer, responses read by fasthttp's parser.
//
// It exists because the generator shares its machine with the system it
// measures: a request costs a third of the CPU of one by http.Client (see
// BenchmarkClient), as no goroutine hands it to another, and nothing is allocated.
// fasthttp's own client would leave a goroutine behind for each host after Close.
//
// Guarantees: Do sends a request at most once. It follows no redirects and never retries. It distinguishes a request
// that was certainly not sent (ErrNotSent) from one whose outcome is unknown (any other error).
//
// Failure handling: a connection that breaks or times out is closed, and with it
// every idle one, which most likely broke for the same reason. Otherwise each of
// them would turn a request to a restarted server into one of unknown outcome.
package client
