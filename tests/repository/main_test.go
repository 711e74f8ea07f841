package repository_test

import (
	"log"
	"os"
	"testing"
)

// TestMain runs the tests in the root of the checkout.
func TestMain(m *testing.M) {
	if err := os.Chdir("../.."); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
