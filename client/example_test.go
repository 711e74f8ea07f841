package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/client/pangeahttp"
)

// visits counts visits. It goes on when a region is lost, and never shows a visitor a smaller number than before.
func visits(c *client.Client) http.Handler {
	withSession := pangeahttp.Middleware(c, pangeahttp.Config{OnBehind: client.BehindFail})
	return withSession(pangeahttp.HandlerFunc(func(w http.ResponseWriter, r *http.Request) error {
		user := pangeahttp.Session(r)
		ctx := context.WithoutCancel(r.Context()) // Closing the page must not stop the handler half-way.
		n, err := user.Add(ctx, "visits", 1)
		if errors.Is(err, client.ErrUnknown) || errors.Is(err, client.ErrNotAcknowledged) { // The visit may be counted.
			n, err = user.Counter(ctx, "visits")
		}
		if err == nil {
			fmt.Fprintln(w, n)
		}
		return err
	}))
}
