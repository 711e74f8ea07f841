package stack

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// AddRegion adds a region to the topology.yaml in root, or re-adds a removed one, and preserves the file's formatting.
// It writes nothing if the result would be invalid. It also refuses to change another region's address, because clients
// depend on that address.
func AddRegion(root, name string) error {
	if name == region.Witness {
		return errors.New("nothing was written: that is the name of the witness: for one on this machine write witness: {} into topology.yaml, and run `pangea up`")
	}
	return editTopologyRegions(root, 1, fmt.Sprintf("add %q to regions", name), func(text []byte) []byte {
		if next, ok := setRegionRemoved(text, name, false); ok {
			return next
		}
		return appendRegion(text, name)
	})
}

// RemoveRegion marks a region as removed in the topology.yaml in root, with the same checks as AddRegion. The entry
// remains in the file, so that the other regions keep their default ports.
func RemoveRegion(root, name string) error {
	return editTopologyRegions(root, -1, fmt.Sprintf("write removed: true below the name of %q", name), func(text []byte) []byte {
		next, _ := setRegionRemoved(text, name, true)
		return next
	})
}

// ForceRemoveRegions marks permanently lost regions as removed in topology.yaml. It also increments the file's
// "generation" setting, which lets the remaining regions form a quorum without them.
func ForceRemoveRegions(root string, lost []string) error {
	return editTopologyRegions(root, -len(lost), fmt.Sprintf("write removed: true below the names of %q, and raise generation", lost), func(text []byte) []byte {
		for _, name := range lost {
			text, _ = setRegionRemoved(text, name, true)
		}
		return incrementGeneration(text)
	})
}

// editTopologyRegions applies change to topology.yaml. The edit must alter the number of regions by n and keep the
// other regions' addresses. Otherwise nothing is written.
func editTopologyRegions(root string, n int, manualEditHint string, change func(text []byte) []byte) error {
	return rewriteTopology(root, func(text []byte, _ *topology.Topology) []byte {
		return change(text)
	}, func(before, after *topology.Topology) error {
		if len(after.Regions) != len(before.Regions)+n {
			return fmt.Errorf("nothing was written: %s in %s by hand, and run `pangea up`", manualEditHint, filepath.Join(root, "topology.yaml"))
		}
		for _, r := range before.Regions {
			if now, err := after.Region(r.Name); err == nil && now != r {
				return fmt.Errorf("nothing was written: %s would move from %s to %s; write its addresses into topology.yaml first", r.Name, r.Router, now.Router)
			}
		}
		return nil
	})
}

var (
	inlineRegionsPattern = regexp.MustCompile(`(?m)^(regions:[ \t]*\[.*\})([ \t]*\][ \t]*(#.*)?\r?)$`)
	regionsKeyPattern    = regexp.MustCompile(`^regions:\s*(#.*)?$`)
	topLevelKeyPattern   = regexp.MustCompile(`^[^\s#-]`)
	listItemPrefix       = regexp.MustCompile(`^(\s*- +)`)
	nonCommentLine       = regexp.MustCompile(`^\s*[^\s#]`)
)

// appendRegion adds a region to the end of the list in the text of a topology.yaml, in the style of the existing
// entries. It inserts before any trailing comments, which belong to the next key.
func appendRegion(text []byte, name string) []byte {
	if at := inlineRegionsPattern.FindSubmatchIndex(text); at != nil {
		return slices.Concat(text[:at[3]], fmt.Appendf(nil, ", {name: %s}", name), text[at[3]:])
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	end, bullet := 0, []byte(nil)
	for i := 1 + slices.IndexFunc(lines, func(line []byte) bool { return regionsKeyPattern.Match(line) }); i > 0 && i < len(lines) && !topLevelKeyPattern.Match(lines[i]); i++ {
		if bullet == nil {
			bullet = listItemPrefix.Find(lines[i])
		}
		if nonCommentLine.Match(lines[i]) {
			end = i + 1
		}
	}
	if bullet == nil {
		return text
	}
	if last := lines[end-1]; !bytes.HasSuffix(last, []byte("\n")) {
		lines[end-1] = append(slices.Clone(last), lineEnding(text)...)
	}
	return bytes.Join(slices.Insert(lines, end, fmt.Appendf(nil, "%sname: %s%s", bullet, name, lineEnding(text))), nil)
}

func lineEnding(text []byte) string {
	if bytes.Contains(text, []byte("\r\n")) {
		return "\r\n"
	}
	return "\n"
}
