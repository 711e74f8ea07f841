package postgres

import (
	"context"
	_ "embed"
)

// reportGrantsSQL grants the role "report" access to the reporting views, as in docs/deploy.md but without a password.
// It can run before or after the region creates the views.
//
//go:embed report.sql
var reportGrantsSQL string

// CreateReportRole creates the role "report", which can read only the views in the schema "report". It writes nothing
// if the role is already set up.
func (c *Cluster) CreateReportRole(ctx context.Context) error {
	return c.exec(ctx, `DO $$ BEGIN
		IF to_regrole('report') IS NULL THEN CREATE ROLE report; END IF;
		IF NOT EXISTS (SELECT FROM pg_default_acl WHERE defaclnamespace = to_regnamespace('report')) THEN `+reportGrantsSQL+` END IF;
	END $$`)
}
