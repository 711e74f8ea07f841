package client

import (
	"fmt"
	"reflect"
	"unicode/utf8"
)

// checkUTF8 returns an error if a name is not valid UTF-8. encoding/json replaces invalid bytes with U+FFFD, so two
// different invalid names could become equal.
func checkUTF8(names ...string) error {
	for _, name := range names {
		if !utf8.ValidString(name) {
			return fmt.Errorf("%.300q is not UTF-8, as keys, tags, fields and claimants must be", name)
		}
	}
	return nil
}

// checkFieldNamesUTF8 returns an error if fields is a map with a key that is not valid UTF-8.
func checkFieldNamesUTF8(fields any) error {
	v := reflect.ValueOf(fields)
	if v.Kind() != reflect.Map || v.Type().Key().Kind() != reflect.String {
		return nil
	}
	for _, key := range v.MapKeys() {
		if err := checkUTF8(key.String()); err != nil {
			return err
		}
	}
	return nil
}
