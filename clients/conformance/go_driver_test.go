package conformance

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"net/http"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/internal/request"
)

// call is a line of the driver protocol.
type call struct {
	Call, Session, Token, Key, Tag, Claimant string
	Insert, Seen, Prefix, After, Index, ID   string
	Addresses, Prefixes, Has                 []string
	At, Delete, Limit                        int
	Value, Append, From, To                  any

	Class      client.Class
	Ack        client.Ack
	Units      int64
	Descending bool
	Equal      []any
	Records    []client.Ref
	Writes     []call

	By             int64  `json:"by,string"`
	TimeoutMS      int    `json:"timeout_ms"`
	TTLMS          int    `json:"ttl_ms"`
	CAFile         string `json:"ca_file"`
	IdempotencyKey string `json:"idempotency_key"`
	IfMatch        string `json:"if_match"`
	IfAbsent       bool   `json:"if_absent"`
	IfExists       bool   `json:"if_exists"`

	OnBehind           client.BehindPolicy `json:"on_behind"`
	BehindTimeoutMS    int                 `json:"behind_timeout_ms"`
	ReconnectTimeoutMS int                 `json:"reconnect_timeout_ms"`
}

// goDriver is the driver of the Go client.
type goDriver struct {
	http   *http.Client // nil unless a test breaks the client on purpose
	client *client.Client

	feedSession *client.Session
	nextChange  func() (client.Change, error, bool)
	closeFeed   func()
}

func newGoDriver(t *testing.T, httpClient *http.Client) driver {
	d := &goDriver{http: httpClient, closeFeed: func() {}}
	t.Cleanup(d.close)
	return func(line string) (string, error) {
		var c call
		if err := json.Unmarshal([]byte(line), &c); err != nil {
			return "", err
		}
		if c.Call == "connect" {
			return "{}", d.connect(c)
		}
		s, err := d.client.Session(c.Session)
		if err != nil {
			return "", err
		}
		if c.Call == "next" {
			s = d.feedSession
		}
		s.SetOnBehind(c.OnBehind)
		result, err := d.do(t.Context(), s, c)
		r := reply{Result: result, Session: s.Seen(), Stale: s.Stale(), WasReset: s.WasReset()}
		if err != nil {
			r.Result, r.Error, r.Message = nil, errorName(err), err.Error()
		}
		if refused, ok := errors.AsType[*client.LineError](err); ok {
			r.Line = refused.Line
		}
		return encode(r), nil
	}
}

func (d *goDriver) close() {
	d.closeFeed()
	if d.client != nil {
		d.client.Close()
	}
}

func (d *goDriver) connect(c call) (err error) {
	d.close()
	d.client, err = client.New(client.Config{
		Addresses: c.Addresses, Token: c.Token, CAFile: c.CAFile, HTTP: d.http, OnBehind: c.OnBehind,
		Timeout:          time.Duration(c.TimeoutMS) * time.Millisecond,
		BehindTimeout:    time.Duration(c.BehindTimeoutMS) * time.Millisecond,
		ReconnectTimeout: time.Duration(c.ReconnectTimeoutMS) * time.Millisecond,
	})
	return err
}

func (d *goDriver) do(ctx context.Context, s *client.Session, c call) (any, error) {
	if c.TimeoutMS > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(c.TimeoutMS)*time.Millisecond)
		defer cancel()
	}
	switch c.Call {
	case "preview_erasure":
		return d.client.PreviewErasure(ctx, client.Subject{Prefixes: c.Prefixes})
	case "erase":
		return d.client.Erase(ctx, client.Subject{Prefixes: c.Prefixes})
	case "erasure":
		return d.client.Erasure(ctx, c.ID)
	case "watch":
		ctx, cancel := context.WithTimeout(ctx, 2*stepTimeout)
		changes := s.Watch(ctx, c.Prefixes...)
		if c.After != "" {
			changes = s.WatchAfter(ctx, c.After, c.Prefixes...)
		}
		next, stop := iter.Pull2(changes)
		d.feedSession, d.nextChange, d.closeFeed = s, next, func() { cancel(); stop() }
		fallthrough
	case "next":
		change, err, _ := d.nextChange()
		return object{"start": change.Start, "class": change.Class, "key": change.Key, "version": change.Version}, err
	case "unwatch":
		d.closeFeed()
		return nil, nil
	case "get":
		return c.get(ctx, s)
	case "query_tags", "read", "list", "query", "count", "conflicts":
		return c.readSeveral(ctx, s)
	case "batch", "atomic":
		return c.writeBatch(ctx, s)
	}
	return c.write(ctx, s)
}

func errorName(err error) string {
	if errors.Is(err, client.ErrUnknown) {
		return "unknown"
	}
	if errors.Is(err, client.ErrOlderBuild) { // No server reports this problem.
		return "other"
	}
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		return problem.Name()
	}
	if reason, ok := errors.AsType[request.Reason](err); ok {
		return string(reason)
	}
	return "other"
}
