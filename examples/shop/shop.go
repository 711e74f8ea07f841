package main

import (
	"cmp"
	"context"
	"database/sql"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"time"

	_ "github.com/lib/pq"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/client/pangeahttp"
)

//go:embed index.html shop.css shop.js
var page embed.FS

// shop is the application in one region. It keeps all of its state in Pangea.
type shop struct {
	region
	world   *world
	db      *client.Client
	reports *sql.DB
	login   time.Duration
}

func open(ctx context.Context, w *world, r region, login time.Duration) (*shop, error) {
	db, err := client.New(client.Config{Addresses: []string{"http://" + r.pangea}})
	reports, failed := sql.Open("postgres", "postgres://report@"+r.postgres+"/pangea?sslmode=disable")
	if err = cmp.Or(err, failed); err != nil {
		return nil, err
	}
	reports.SetMaxOpenConns(4)
	s := &shop{r, w, db, reports, login}
	return s, s.addInitialStock(ctx)
}

func (s *shop) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /", http.FileServerFS(page))
	mux.HandleFunc("GET /live", s.serveUpdates)
	for pattern, do := range map[string]action{
		"POST /signup": signUp, "POST /login": logIn, "POST /logout": requireLogin(logOut), "POST /account": requireLogin(editAccount),
		"GET /me": showMe, "GET /shelf": showShelf, "POST /cart": requireLogin(fillCart), "POST /checkout": requireLogin(checkOut),
		"GET /people": showPeople, "GET /followers": showFollowers, "POST /follow": requireLogin(followOrBlock), "POST /block": requireLogin(followOrBlock),
		"GET /admin/report": report, "GET /admin/accounts": showPeople, // a real shop admits only its staff here
		"POST /erase": requireLogin(erase), "GET /erasure": showErasure, "GET /world": showWorld, "POST /world": setPartition,
	} {
		mux.Handle(pattern, s.serve(do))
	}
	withSession := pangeahttp.Middleware(s.db, pangeahttp.Config{CookieName: "seen"})
	return http.MaxBytesHandler(http.NewCrossOriginProtection().Handler(withSession(mux)), 4<<10)
}

// An action returns the value to send as JSON. An error of the type refusal is shown to the visitor.
type (
	action  func(context.Context, *visit) (any, error)
	object  = map[string]any
	refusal string
)

func (r refusal) Error() string { return string(r) }

func message(format string, a ...any) object { return object{"message": fmt.Sprintf(format, a...)} }

// visit is one HTTP request, with the visitor's Pangea session.
type visit struct {
	*shop
	*client.Session
	logins *client.Session // the session of the login record, which never accepts older data
	w      http.ResponseWriter
	r      *http.Request
	me     string // the prefix of the visitor's keys, "person/ID/"; "" unless logged in
}

func (v *visit) form(name string) string { return v.r.FormValue(name) }

func (s *shop) serve(do action) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		ctx := context.WithoutCancel(r.Context()) // closing the page must not stop an action half-way; each call times out after 10 s
		var response any
		v, err := s.authenticate(ctx, w, r)
		if err == nil {
			response, err = do(ctx, v)
		}
		w.Header().Set("Shop-Behind", fmt.Sprint(v.WasReset())) // the page then says that it shows older data
		w.Header().Set("Content-Type", "application/json")
		if why, ok := errors.AsType[refusal](err); ok {
			w.WriteHeader(http.StatusConflict)
			response = message("%s", why)
		} else if err != nil {
			log.Printf("%s in %s: %q", r.Pattern, s.Name, err)
			w.WriteHeader(pangeahttp.Status(err))
			response = message("We cannot confirm that right now. Please look again in a moment.")
		}
		_ = json.NewEncoder(w).Encode(response)
	}
}

// serveUpdates sends the page an event at the start, and when stock, an account or the visitor's records change.
func (s *shop) serveUpdates(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/event-stream") // with any other content type the browser would not reconnect
	_ = http.NewResponseController(w).Flush()           // send the header now, so that the feed never changes the cookie
	v, err := s.authenticate(r.Context(), w, r)
	if err != nil {
		return
	}
	for change, err := range v.Watch(r.Context(), "item/", "account/", cmp.Or(v.me, "nobody/")) {
		if err != nil {
			return // the browser connects again
		}
		fmt.Fprintf(w, "data: %q\n\n", change.Key)
		_ = http.NewResponseController(w).Flush()
	}
}
