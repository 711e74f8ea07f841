package probe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

// Timeout is the time allowed for one probe.
const Timeout = 2 * time.Second

// Get returns nil if a GET of url gets status 200. Otherwise it returns the reason given in the response, or the
// connection error.
func Get(ctx context.Context, url string) error {
	resp, err := request.Request{Method: http.MethodGet}.Open(ctx, request.NewClientWithoutProxy(), url)
	if dial := (*net.OpError)(nil); errors.As(err, &dial) {
		return dial.Err
	}
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusOK {
		return nil
	}
	return responseError(resp)
}

// Ready returns nil if the service at address (host:port) responds to /readyz with status 200.
func Ready(ctx context.Context, address string) error {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	if err := Get(ctx, "http://"+address+"/readyz"); err != nil {
		return fmt.Errorf("%s is not ready: %w", address, err)
	}
	return nil
}

func responseError(resp *http.Response) error {
	var problem struct {
		Detail string `json:"detail"`
	}
	body := io.LimitReader(resp.Body, 64<<10)
	if err := json.NewDecoder(body).Decode(&problem); err != nil || problem.Detail == "" {
		return fmt.Errorf("responds with %s", resp.Status)
	}
	return errors.New(problem.Detail)
}
