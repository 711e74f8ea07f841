package main

import (
	"cmp"
	"context"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/client/pangeahttp"
)

var (
	validName      = regexp.MustCompile(`^[a-z0-9]{2,20}$`)
	validEmail     = regexp.MustCompile(`^[!-?A-~]{1,64}@[a-z0-9.-]{1,100}$`)
	validLogin     = regexp.MustCompile(`^(person/[A-Z2-7]{26}/)[A-Z2-7]{26}$`)
	errUnknownName = refusal("Nobody has that name.")
)

func signUp(ctx context.Context, v *visit) (any, error) {
	name, email := strings.ToLower(v.form("name")), strings.ToLower(v.form("email"))
	if !validName.MatchString(name) || !validEmail.MatchString(email) || len(v.form("password")) < 8 {
		return nil, refusal("Give a name of 2 to 20 letters or digits, an e-mail address, and a password of 8 or more characters.")
	}
	me := "person/" + rand.Text() + "/"
	var b client.Batch
	b.Claim("name/"+name, me)
	b.Claim("email/"+email, me)
	b.PatchPrefs("account/"+me, object{"name": name, "email": email})
	b.PutProfile(me+"password", hash(v.form("password"), me))
	_, err := v.Atomic(ctx, &b)
	if line, ok := errors.AsType[*client.LineError](err); ok && errors.Is(err, client.ErrTaken) {
		return nil, refusal(fmt.Sprintf("That %s is taken.", []string{"name", "e-mail address"}[line.Line-1]))
	} else if ok {
		return nil, line.Err // omit the line's key, so that the e-mail address is not logged
	} else if err != nil {
		return nil, err
	}
	return message("Welcome, %s.", name), v.beginLogin(ctx, me)
}

func hash(password, salt string) []byte {
	key, _ := pbkdf2.Key(sha256.New, password, []byte(salt), 600_000, 32) // cannot fail with these parameters
	return key
}

func logIn(ctx context.Context, v *visit) (any, error) {
	var stored []byte
	me, err := v.findPerson(ctx, strings.ToLower(v.form("name")))
	if err == nil {
		err = v.Profile(ctx, me+"password", &stored)
	}
	if errors.Is(err, errUnknownName) || err == nil && subtle.ConstantTimeCompare(stored, hash(v.form("password"), me)) == 0 {
		return nil, refusal("The name or the password is wrong.")
	} else if err != nil {
		return nil, err
	}
	return message("Welcome back."), v.beginLogin(ctx, me)
}

// loginKey returns the key of a login record. It hashes the cookie, so that the database does not reveal it.
func loginKey(me, cookie string) string {
	return fmt.Sprintf("%slogin/%x", me, sha256.Sum256([]byte(cookie)))
}

func (v *visit) beginLogin(ctx context.Context, me string) error {
	cookie := me + rand.Text()
	v.setCookie("login", cookie)
	v.logins, _ = v.db.Session("") // a new login needs no earlier writes
	defer func() { v.setCookie("login_seen", v.logins.Seen()) }()
	return v.logins.PutProfile(ctx, loginKey(me, cookie), v.Name, client.TTL(v.login))
}

func logOut(ctx context.Context, v *visit) (any, error) {
	v.setCookie("login", "") // clear the cookie too, because a partitioned region still has the record
	return message("Goodbye."), v.logins.Delete(ctx, client.ClassProfile, loginKey(v.me, v.cookie("login")), client.With(client.Peer))
}

// authenticate identifies the logged-in user, if there is one. A user whose login has not arrived logs in again.
func (s *shop) authenticate(ctx context.Context, w http.ResponseWriter, r *http.Request) (v *visit, err error) {
	v = &visit{shop: s, Session: pangeahttp.Session(r), w: w, r: r}
	login := validLogin.FindStringSubmatch(v.cookie("login"))
	if v.logins, err = s.db.Session(v.cookie("login_seen")); err != nil || login == nil {
		return v, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	if err = v.logins.Profile(ctx, loginKey(login[1], login[0]), new(string)); err == nil {
		v.me = login[1]
	}
	return v, ignoreError(ignoreError(err, client.ErrNotFound), client.ErrBehind)
}

// requireLogin refuses the action unless the visitor is logged in. It also tries to extend the login.
func requireLogin(do action) action {
	return func(ctx context.Context, v *visit) (any, error) {
		if v.me == "" || errors.Is(v.logins.Expire(ctx, client.ClassProfile, loginKey(v.me, v.cookie("login")), client.TTL(v.login)), client.ErrNotFound) {
			return nil, refusal("Please log in.")
		}
		return do(ctx, v)
	}
}

func editAccount(ctx context.Context, v *visit) (any, error) {
	return message("Saved."), v.PatchPrefs(ctx, "account/"+v.me, object{"about": fmt.Sprintf("%.100s", v.form("about"))}, client.IfExists())
}

// erase erases the account and all keys under the person's prefix, and frees both handles. Sales are anonymous.
func erase(ctx context.Context, v *visit) (any, error) {
	_, err := logOut(ctx, v)
	id, failed := v.db.Erase(ctx, client.Subject{Prefixes: []string{v.me}, Keys: []string{"account/" + v.me}})
	return object{"message": "We are erasing your data.", "erasure": id}, cmp.Or(ignoreError(err, client.ErrNotAcknowledged), ignoreError(failed, client.ErrNotAcknowledged))
}

func showErasure(ctx context.Context, v *visit) (any, error) { return v.db.Erasure(ctx, v.form("id")) }

func (v *visit) cookie(name string) (value string) {
	if c, err := v.r.Cookie(name); err == nil {
		value, _ = url.QueryUnescape(c.Value)
	}
	return value
}

func (v *visit) setCookie(name, value string) {
	http.SetCookie(v.w, &http.Cookie{Name: name, Value: url.QueryEscape(value), Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode})
}

// ignoreError returns nil if err matches harmless, and otherwise err.
func ignoreError(err, harmless error) error {
	if errors.Is(err, harmless) {
		return nil
	}
	return err
}
