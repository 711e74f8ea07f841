package router

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// errOlder says that a region is not asked, as its build would misread the request.
var errOlder = errors.New("runs an older build")

func (f *flight) olderBuild(region string) refusal {
	_, unknown := f.novelty()
	if f.feed {
		unknown = "feed of changes"
	}
	return refusal{503, "unavailable", "Nothing was done: region " + region + " runs an older build, which knows no " + unknown +
		", and no other region can take the request. Repeat it when that region is upgraded."}
}

// novelty returns the format that the request may need, and what came with it. An older region would answer a request about an
// erasure with 404, as if there were no such erasure, and one about stock likewise.
func (f *flight) novelty() (version format.Version, what string) {
	switch {
	case request.AboutErasure(f.path):
		return format.Erasure, "erasures"
	case f.path == "/stock", strings.HasPrefix(f.path, "/stock/"), strings.HasPrefix(f.path, "/release/"):
		return format.Stock, "stock"
	case f.atomic != lineByLine:
		return format.Atomic, "atomic batches"
	}
	return format.Deletion, "deletions, X-Expires or If-Match"
}

// admit returns errOlder if the region at the other end of c does not understand the request.
//
// A region can go back to an older build between two checks, but not without closing its connections. So each connection is asked
// for the format before its first such request. A proxy before the region may keep them open: then the checks tell.
func (f *flight) admit(u *upstream, c *conn) error {
	needs, _ := f.novelty()
	if f.safe && needs < format.Erasure || min(c.format, format.Version(u.format.Load())) >= needs {
		return nil
	}
	byHead := needs > format.Deletion || f.headIsNew()
	if !byHead && !f.linesMayBeNew() {
		return nil
	}
	if err := u.askFormat(c, f.deadline); err != nil {
		return err
	}
	if c.format < needs && (byHead || f.anyLine(lineIsNew)) {
		return errOlder
	}
	return nil
}

// headIsNew reports whether the method or a header of a write needs format.Deletion.
func (f *flight) headIsNew() bool {
	head := &f.req.Request.Header
	return head.IsDelete() && request.Deletes(http.MethodDelete, f.path) ||
		len(head.PeekAll("X-Expires")) > 0 || len(head.PeekAll("If-Match")) > 0
}

// linesMayBeNew is false if the request is no batch, or if a search shows that lineIsNew is false for each line.
func (f *flight) linesMayBeNew() bool {
	if f.path != "/batch" {
		return false
	}
	has := func(text string) bool { return bytes.Contains(f.body, []byte(text)) }
	return len(f.req.Request.Header.ContentEncoding()) > 0 || has(`.delete"`) || has(`xpires"`) || has(`_match"`) || has(`\u`)
}

// lineIsNew reports whether a line of a batch needs format.Deletion. Every build refuses a line that is no object.
func lineIsNew(text []byte) bool {
	var members map[string]json.RawMessage
	var op string
	_ = json.Unmarshal(text, &members)
	_ = json.Unmarshal(members["op"], &op)
	return strings.HasSuffix(op, ".delete") || members["expires"] != nil || members["if_match"] != nil
}

// askFormat sets c.format by a round trip of its own, before that of a write.
func (u *upstream) askFormat(c *conn, deadline time.Time) error {
	safe := c.safe
	if _, err := u.begin(c, deadline, true); err != nil {
		return err
	}
	if !c.ask([]byte("GET " + request.HealthPath + " HTTP/1.1\r\nHost: " + u.addr + "\r\n\r\n")) {
		return errEnded
	}
	var resp fasthttp.Response
	switch err := c.receive(&resp); {
	case err != nil:
		return err
	case resp.StatusCode() != http.StatusOK:
		return fmt.Errorf("answers %d to %s", resp.StatusCode(), request.HealthPath)
	case resp.ConnectionClose() || c.in.Buffered() > 0:
		return errEnded
	}
	c.format = request.ParseFormat(string(resp.Header.Peek(request.FormatHeader)))
	_, err := u.begin(c, deadline, safe)
	return err
}
