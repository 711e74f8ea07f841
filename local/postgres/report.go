package postgres

import (
	"context"
	_ "embed"
)

// reportRole is the administrator's step of docs/deploy.md, but for the password. It may run before or after the region has made its views.
//
//go:embed report.sql
var reportRole string

// AllowReports makes the role report, which reads the views of the schema report and nothing else. It writes nothing if that was done.
func (c *Cluster) AllowReports(ctx context.Context) error {
	return c.exec(ctx, `DO $$ BEGIN
		IF to_regrole('report') IS NULL THEN CREATE ROLE report; END IF;
		IF NOT EXISTS (SELECT FROM pg_default_acl WHERE defaclnamespace = to_regnamespace('report')) THEN `+reportRole+` END IF;
	END $$`)
}
