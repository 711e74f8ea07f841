//go:build chart && linux

package chart

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// rootFS is the unpacked image.
const rootFS = scratch + "/rootfs"

type imageConfig struct{ Entrypoint, Env []string }

// unpackImage unpacks an OCI archive for one platform into rootFS.
func unpackImage(t *testing.T, archive string) imageConfig {
	sh(t, `mkdir image $2; tar -xf "$1" -C image`, archive, rootFS)
	type descriptor struct{ Digest string }
	blob := func(d descriptor) string { return "image/blobs/" + strings.Replace(d.Digest, ":", "/", 1) }
	var manifest struct {
		Manifests, Layers []descriptor
		Config            descriptor
	}
	must(t, json.Unmarshal(readFile(t, "image/index.json"), &manifest))
	for len(manifest.Manifests) > 0 {
		next := blob(manifest.Manifests[0])
		manifest.Manifests = nil
		must(t, json.Unmarshal(readFile(t, next), &manifest))
	}
	for _, layer := range manifest.Layers {
		sh(t, "tar -xf $1 -C $2", blob(layer), rootFS)
	}
	sh(t, "cd $1; mkdir -p proc dev etc; touch etc/hosts dev/null", rootFS)
	var image struct{ Config imageConfig }
	must(t, json.Unmarshal(readFile(t, blob(manifest.Config)), &image))
	return image.Config
}

// sources has the data of a cluster's Secrets and ConfigMaps, by name and key.
type sources struct{ secrets, configMaps map[string]map[string]string }

func (c *cluster) readSources() (sources, error) {
	secrets, err := readData[[]byte](c, "secrets?labelSelector=owner!=helm")
	if err != nil {
		return sources{}, err
	}
	configMaps, err := readData[string](c, "configmaps")
	return sources{secrets, configMaps}, err
}

func readData[T string | []byte](c *cluster, resource string) (map[string]map[string]string, error) {
	var objects list[struct {
		Metadata metadata
		Data     map[string]T
	}]
	err := c.api.get(c.path(resource), &objects)
	all := map[string]map[string]string{}
	for _, object := range objects.Items {
		all[object.Metadata.Name] = map[string]string{}
		for key, value := range object.Data {
			all[object.Metadata.Name][key] = string(value)
		}
	}
	return all, err
}

// files returns the content of a projected volume, by path.
func (s sources) files(v volume) (map[string]string, error) {
	files := map[string]string{}
	for _, source := range v.Projected.Sources {
		from, objects := source.Secret, s.secrets
		if from == nil {
			from, objects = source.ConfigMap, s.configMaps
		}
		data, found := objects[from.Name]
		if !found {
			return nil, fmt.Errorf("%s does not exist", from.Name)
		}
		if len(from.Items) == 0 {
			maps.Copy(files, data)
		}
		for _, item := range from.Items {
			if files[item.Path], found = data[item.Key]; !found {
				return nil, fmt.Errorf("%s lacks the key %s", from.Name, item.Key)
			}
		}
	}
	return files, nil
}

// project updates a volume as the kubelet does. The files are in a hidden directory, to which the link ..data points,
// and each visible name is a link through ..data. An update replaces only that link, and deletes the old directory.
func project(dir string, files map[string]string, mode os.FileMode, group int) error {
	version := fmt.Sprintf("..%x", sha256.Sum256(fmt.Append(nil, files)))
	previous, _ := os.Readlink(dir + "/..data")
	if version == previous {
		return nil
	}
	for name, content := range files {
		file := filepath.Join(dir, version, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(content), mode), os.Chown(file, 0, group)); err != nil {
			return err
		}
	}
	_, err := bash(`cd $1
		ln -s $2 ..data_tmp
		mv -T ..data_tmp ..data
		for name in $(ls $2); do [ -L $name ] || ln -s ..data/$name; done
		rm -rf $3`, dir, version, previous)
	return err
}

// volumeDir returns the directory of a pod's volume. That of a claim outlasts the pod.
func volumeDir(p pod, v volume) string {
	if v.PersistentVolumeClaim != nil {
		return filepath.Join(scratch, "claims", p.Metadata.Namespace, v.PersistentVolumeClaim.ClaimName)
	}
	return filepath.Join(scratch, "pods", p.Metadata.UID, v.Name)
}

// syncVolumes creates or updates the volumes of a pod.
func syncVolumes(p pod, s sources) (err error) {
	group := p.Spec.SecurityContext.FSGroup
	for _, v := range p.Spec.Volumes {
		dir := volumeDir(p, v)
		if v.Projected == nil {
			err = errors.Join(err, os.MkdirAll(dir, 0o755), os.Chown(dir, 0, group), os.Chmod(dir, 0o775|os.ModeSetgid))
			continue
		}
		files, missing := s.files(v)
		if missing != nil {
			return missing
		}
		err = errors.Join(err, project(dir, files, v.Projected.DefaultMode, group))
	}
	return err
}
