package importer

import (
	"bytes"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func TestPipes(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	t.Chdir(t.TempDir())
	t.Run("lines take effect while the pipe is open", func(t *testing.T) {
		checkOpenPipe(t, w, "import --class profile --key {id} -", 200, "{\"id\":10}\n{\"id\":1", "1}\n")
		checkOpenPipe(t, w, "delete profile -", 404, "10\n1", "1\n")
		checkOpenPipe(t, w, "import --class profile --key {id} -", 200, "id,a\r\n10,x\r\n11,\"x\n", "y\"\r\n")
	})
	t.Run("put takes the largest field", func(t *testing.T) {
		pangea(t, w, strings.NewReader(`{"a":"`+strings.Repeat("x", maxValueBytes-8)+`"}`), io.Discard, "put prefs largest -")
	})
	t.Run("the output of psql", func(t *testing.T) { checkPsql(t, w) })
}

// checkOpenPipe writes parts to a command. After each, the next profile from the key 10 on must get the status.
func checkOpenPipe(t *testing.T, w *regiontest.World, line string, status int, parts ...string) {
	in, out := io.Pipe()
	var command sync.WaitGroup
	command.Go(func() { pangea(t, w, in, io.Discard, line); in.Close() })
	defer command.Wait()
	defer out.Close()
	for i, part := range parts {
		io.WriteString(out, part)
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if got := w.Do(t, "us", "GET", fmt.Sprint("/profile/", 10+i), ""); got.Status != status {
				return fmt.Sprintf("%s: after %q, the profile is %s", line, part, got.Body)
			}
			return ""
		})
	}
}

// checkPsql checks that both formats of COPY give the same records as the JSON that Postgres makes of the rows.
func checkPsql(t *testing.T, w *regiontest.World) {
	const rows = `(select id, body, array[body, 'a b', 'c'] as list, id > 2 as flag, id * 1.125 as price from unnest(array[
		E'a\nb\r\t\b', 'C:\new', '"open', 'close"', '', null, '\N', 'NULL', ' {é,} ']) with ordinality u(body, id))`
	psql := func(query string) io.Reader {
		out, err := exec.Command(tier.Program(t, "psql"), "-XqAt", "-c", query, w.DSN("us")).Output()
		if err != nil {
			t.Fatal(err)
		}
		return bytes.NewReader(out)
	}
	pangea(t, w, psql("select json_build_object('users', json_agg(r)) from "+rows+" r"), io.Discard, "import --class prefs --key {id} -")
	for options, flags := range map[string]string{"(header)": "", "(format csv, header)": "--null="} {
		pangea(t, w, psql("copy "+rows+" to stdout "+options), t.Output(),
			"import --class prefs --key {id} --number id,price --array list --bool flag --check "+flags+" -")
	}
}
