// Package verify compares the state of regions, once all of them have applied the same writes.
package verify

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

// ErrDiverged means that regions with equal version vectors hold different data, which violates convergence (I7).
var ErrDiverged = errors.New("the regions have diverged")

// Compare waits until all regions have equal version vectors, and then reports the keys whose data differs. An error
// means that the comparison could not be completed. Progress messages go to out.
func Compare(ctx context.Context, access trust.CLIAccess, regionURLs map[string]string, out io.Writer) (Report, error) {
	transport := &http.Transport{}
	defer transport.CloseIdleConnections()
	v := &verifier{
		regionURLs:  regionURLs,
		regionNames: slices.Sorted(maps.Keys(regionURLs)),
		client:      access.Client(transport),
		out:         out,
	}
	digests, err := v.fetchConvergedDigests(ctx)
	if err != nil {
		return Report{}, err
	}
	report := Report{VersionVector: digests[0].Vector, Differences: []DivergentKey{}, Classes: groupDigestsByClass(v.regionNames, digests)}
	for _, c := range report.Classes {
		if c.allRegionsEqual() {
			continue
		}
		differences, err := v.findDifferences(ctx, c.Name, report.VersionVector)
		if err != nil {
			return report, err
		}
		report.Differences = append(report.Differences, differences...)
	}
	return report, nil
}

// verifier fetches and compares the data digests of regions. Its methods return per-region results in the order of
// regionNames.
type verifier struct {
	regionURLs  map[string]string
	regionNames []string
	client      *http.Client
	out         io.Writer
}

// fetchConvergedDigests returns the digests of all regions, retrying until all were computed at the same version vector.
func (v *verifier) fetchConvergedDigests(ctx context.Context) ([]region.Digest, error) {
	for {
		if err := v.waitForEqualVectors(ctx); err != nil {
			return nil, err
		}
		digests, err := v.fetchDigests(ctx, "/digest")
		if errors.Is(err, request.NotReady) { // a region is temporarily not ready, for example after a database restore: retry
			continue
		}
		if err != nil {
			return nil, err
		}
		if indexOfVectorMismatch(digests, digests[0].Vector) < 0 {
			return digests, nil
		}
	}
}

// indexOfVectorMismatch returns the index of the first digest that was not computed at the given version vector, or -1.
func indexOfVectorMismatch(digests []region.Digest, vector string) int {
	return slices.IndexFunc(digests, func(d region.Digest) bool { return canonicalVector(d.Vector) != canonicalVector(vector) })
}

// canonicalVector removes the zero components from a version vector, so that equal vectors compare equal as strings.
func canonicalVector(vector string) string {
	v, err := crdt.ParseVector(vector)
	if err != nil {
		return vector
	}
	return v.Canonical()
}

// findDifferences returns the keys of one data class whose records differ between regions. It first compares the
// digests of hash buckets of keys, and then the keys in each differing bucket.
func (v *verifier) findDifferences(ctx context.Context, class, vector string) ([]DivergentKey, error) {
	digests, err := v.fetchDigestsAtVector(ctx, vector, "/digest?class="+class)
	if err != nil {
		return nil, err
	}
	var differences []DivergentKey
	for bucket, sum := range digests[0].Classes[class].BucketHashes {
		if !slices.ContainsFunc(digests, func(d region.Digest) bool {
			buckets := d.Classes[class].BucketHashes
			return bucket >= len(buckets) || buckets[bucket] != sum
		}) {
			continue
		}
		details, err := v.fetchDigestsAtVector(ctx, vector, fmt.Sprintf("/digest?class=%s&bucket=%d", class, bucket))
		if err != nil {
			return nil, err
		}
		differences = append(differences, differingKeys(class, v.regionNames, details)...)
	}
	return differences, nil
}

// fetchDigestsAtVector fetches digests from the given URL path of all regions. It fails if a region has moved past the given
// version vector, because a concurrent write would look like divergence.
func (v *verifier) fetchDigestsAtVector(ctx context.Context, vector, path string) ([]region.Digest, error) {
	digests, err := v.fetchDigests(ctx, path)
	if err != nil {
		return nil, err
	}
	if i := indexOfVectorMismatch(digests, vector); i >= 0 {
		return nil, fmt.Errorf("%s moved from %s to %s during the comparison: stop the writers and repeat", v.regionNames[i], vector, digests[i].Vector)
	}
	return digests, nil
}

func differingKeys(class string, names []string, digests []region.Digest) []DivergentKey {
	byKey := map[string][]string{} // key -> digest of each region, "" where it is absent
	for i, d := range digests {
		for key, sum := range d.Classes[class].KeyHashes {
			if byKey[key] == nil {
				byKey[key] = make([]string, len(names))
			}
			byKey[key][i] = sum
		}
	}
	var differences []DivergentKey
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		if sums := byKey[key]; len(slices.Compact(slices.Clone(sums))) > 1 {
			differences = append(differences, DivergentKey{Class: class, Key: key, Regions: names, Digests: sums})
		}
	}
	return differences
}

func (v *verifier) fetchDigests(ctx context.Context, path string) ([]region.Digest, error) {
	digests, errs := fetchFromAllRegions[region.Digest](ctx, v, path)
	return digests, errors.Join(errs...)
}

// fetchFromAllRegions fetches path from all regions concurrently, and returns the responses and errors in the order of
// v.regionNames.
func fetchFromAllRegions[T any](ctx context.Context, v *verifier, path string) (responses []T, errs []error) {
	responses, errs = make([]T, len(v.regionNames)), make([]error, len(v.regionNames))
	parallel.ForEach(v.regionNames, func(i int, name string) { errs[i] = v.fetch(ctx, name, path, &responses[i]) })
	return responses, errs
}

// fetch requests path from the named region and decodes the JSON response. Its errors include the region's name.
func (v *verifier) fetch(ctx context.Context, name, path string, response any) error {
	err := request.GetJSON(ctx, v.client, v.regionURLs[name], path, response)
	if transport := (*url.Error)(nil); errors.As(err, &transport) {
		return fmt.Errorf("%s does not respond (%w)", name, transport.Err)
	}
	if err != nil {
		return fmt.Errorf("ask %s for %s: %w", name, path, err)
	}
	return nil
}
