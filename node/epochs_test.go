package node_test

import (
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// After 500 epochs the vector of a header leaves out what the others in it imply. So it fits a cookie, also after a text was
// read; and as it names no version of a text, an edit of that is refused.
func TestEpochs_ShortVectorsNameNoVersionOfAText(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	w.OK(t, "us", "POST", "/text/a/splice", `{"insert":"hello"}`)
	w.Stop(t, "us")
	for _, statement := range []string{
		`insert into positions (origin, stored, checksum, applied, ordinal) select region, seq, checksum, seq, ordinal from log_head`,
		`insert into positions (origin, stored, checksum, applied, ordinal)
			select 'us.' || 30000 * n, 100000, decode(repeat('ab', 16), 'hex'), 100000, 100000 from generate_series(1, 500) n`,
		`update log_head set epoch = 30000 * 501, seq = 0, ordinal = 0, checksum = decode(repeat('00', 16), 'hex')`,
	} {
		w.Exec(t, "us", w.DatabaseName("us"), statement)
	}
	w.Start(t, "us")
	short := w.OK(t, "us", "POST", "/batch", `{"op":"text.splice","key":"a","insert":" world"}`).Field("version_vector")
	replace := func(seen string) regiontest.Response {
		return w.Do(t, "us", "POST", "/text/a/splice", fmt.Sprintf(`{"at":0,"delete":1,"insert":"H","seen":%q}`, seen))
	}
	refused := replace(short)
	if refused.Status != 409 || refused.Field("text") != "hello world" {
		t.Errorf("an edit of the version %s: %d %.300s", short, refused.Status, refused.Body)
	}
	if a := replace(refused.Field("version_vector")); a.Field("text") != "Hello world" {
		t.Errorf("an edit of the version that the refusal has: %d %.300s", a.Status, a.Body)
	}

	c, err := client.New(client.Config{Addresses: []string{w.URL("us", "")}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	s, _ := c.Session("")
	if text, err := s.Text(t.Context(), "a"); err != nil || text.Text != "Hello world" || len(s.Seen()) > 100 {
		t.Errorf("%q, %v, and a session of %d bytes", text.Text, err, len(s.Seen()))
	}
}
