// Package records implements the commands that read and write records: get, put, delete, list, watch, conflicts and
// export. They use package client, and so work against any world. It is not a stable API.
package records
