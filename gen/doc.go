// Package gen is Pangea's load generator. It sends a deterministic workload at a fixed rate and reports the results.
// Neither gen nor the packages below it are a stable API.
//
//	OpAt(i) ────────▶ pace: due at start + i/rate ─▶ client ─HTTP─▶ target i mod n
//	                  targetPicker: session and target  ├▶ measure: outcome, latency, tally
//	                                                    └▶ history: all of it, if it is recorded
//
// Guarantees: the load is an open loop. Each operation is scheduled by the rate alone, regardless of earlier responses,
// and its latency counts from its scheduled time. An operation is sent once, except under Config.RetryWindow and for
// batches that claim handles. Delays in the generator itself are reported separately.
//
// Failure handling: a failed operation is counted, and never fails the run. A cancelled run stops sending, waits for
// the requests in flight, and reports accurate results for what it sent.
//
// The load goes to the routers over HTTP. Regions are contacted directly for /status. Before a recorded run, they are
// also contacted to read their ledgers (write statistics) and to store the run's ID.
package gen
