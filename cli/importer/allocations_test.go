//go:build !race

package importer

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

// serveEmptyRegion finds no record and accepts every write, without an allocation for each line.
func serveEmptyRegion(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.Header().Set("X-Served-By", "us")
	switch r.URL.Path {
	case "/read":
		_, _ = w.Write(bytes.ReplaceAll(body, []byte("{"), []byte(`{"status":404,"type":"/problems/absent",`)))
	case "/batch":
		_, _ = w.Write(bytes.Repeat([]byte(`{"status":200,"version_vector":"us=1"}`+"\n"), bytes.Count(body, []byte("\n"))))
	default:
		_, _ = io.WriteString(w, "{}")
	}
}

func TestImport_AllocatesLittleForEachRow(t *testing.T) {
	const rows, limit = 10_000, 35
	server := httptest.NewServer(http.HandlerFunc(serveEmptyRegion))
	defer server.Close()
	t.Setenv("PANGEA_ADDRESS", server.URL)
	t.Chdir(t.TempDir())
	content := "id,name,country,bio,theme,lang,email,created,plan,tz,avatar\n" +
		repeat(rows, "%d,name%[1]d,C1,bio of %[1]d,dark,en,u%[1]d@example.com,1700000000,free,Europe/Berlin,a/%[1]d.png\n")
	got := testing.AllocsPerRun(1, func() { runImport(t, content, "--class prefs --key account:{id}", 0, "10000 written") }) / rows
	if t.Logf("%.1f allocations for each row", got); got > limit {
		t.Errorf("want at most %d", limit)
	}
}
