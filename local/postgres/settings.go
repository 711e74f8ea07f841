package postgres

import (
	"context"
	_ "embed"
	"fmt"
)

// settingsTemplate is the cluster-specific part of postgresql.conf; tuningConf holds the shared part. The file is
// rewritten at every start, so that clusters created by older builds get the current settings.
const settingsTemplate = `# Written by Pangea at every start: changes are lost.
listen_addresses = '%[1]s'
port = %[2]s
unix_socket_directories = '%[3]s'
max_connections = %[4]d
wal_compression = %[5]s
default_toast_compression = %[5]s
# What a killed server leaves of it is deleted with its data.
dynamic_shared_memory_type = mmap

`

// tuningConf holds the Postgres settings shared by all Pangea databases, including those in containers.
//
//go:embed tuning.conf
var tuningConf string

// hbaConf is the content of pg_hba.conf: no passwords, and no access from other machines.
const hbaConf = `# Written by Pangea at every start: changes are lost.
local all all trust
host  all all 127.0.0.1/32 trust
`

// settingsText returns the content of postgresql.conf. It falls back to pglz compression if Postgres was built without
// lz4.
func (c *Cluster) settingsText(ctx context.Context) string {
	compression := "lz4"
	if c.programCommand(ctx, "postgres", "-D", c.parentDirAccess.pathForChildProcess(c.dir), "-c", "wal_compression=lz4", "-C", "wal_compression").Run() != nil {
		compression = "pglz"
	}
	return fmt.Sprintf(settingsTemplate, c.host, c.port, c.parentDirAccess.pathForChildProcess(c.socketDir()), c.maxConnections, compression) + tuningConf
}
