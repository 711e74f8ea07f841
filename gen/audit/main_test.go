package audit_test

import (
	"os"
	"testing"

	"github.com/pangea-db/pangea/internal/testkit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}
