package report

import (
	"fmt"
	"time"
)

// OnOff formats a setting as "on" or "off".
func OnOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// YesNo formats ok as "yes" or "NO". The capitals make a failure stand out.
func YesNo(ok bool) string {
	if ok {
		return "yes"
	}
	return "NO"
}

// Seconds formats d in seconds, without a unit.
func Seconds(d time.Duration) string { return fmt.Sprintf("%.2f", d.Seconds()) }

// Milliseconds formats d in milliseconds, without a unit.
func Milliseconds(d time.Duration) string { return fmt.Sprintf("%.1f", 1000*d.Seconds()) }
