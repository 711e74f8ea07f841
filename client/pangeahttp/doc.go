// Package pangeahttp gives each request of a net/http server a Pangea session, which it keeps in a cookie, and turns
// Pangea's errors into responses.
//
//	mux.Handle("POST /like", pangeahttp.HandlerFunc(func(w http.ResponseWriter, r *http.Request) error {
//		_, err := pangeahttp.Session(r).Add(r.Context(), "likes", 1)
//		return err
//	}))
//	server.Handler = pangeahttp.Middleware(c, pangeahttp.Config{})(mux)
//
// By default a user whose last writes are in an unreachable region goes on with older data; client.Session.WasReset
// reports that. Older data may include a log-in that has ended, so check log-ins in a session of their own.
package pangeahttp
