// Package build reports the version and commit of the running program.
package build

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"
)

// Release is Pangea's version number. The scripts in packaging read it from this line, and TestVersionsAgree there names
// the manifests that must repeat it.
const Release = "0.5.1"

// Commit returns the commit from which the program was built, followed by "+" if the tree had uncommitted changes. For
// a program installed from a module it returns the module version. It returns "" if the build recorded neither.
func Commit() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	commit := cmp.Or(settings["vcs.revision"], strings.TrimPrefix(info.Main.Version, "(devel)"))
	if settings["vcs.modified"] == "true" {
		commit += "+"
	}
	return commit
}

// Version is the line that `pangea --version` prints after the name of the program.
func Version() string {
	return fmt.Sprintf("%s, commit %s, %s %s/%s", Release, cmp.Or(Commit(), "unknown"), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}
