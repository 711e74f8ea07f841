// Package migrate tests the import and export commands of the built program on real stacks, and runs the commands
// of docs/migrate.md. The tests need psql and the build tag migrate:
//
//	go tool task test:migrate
package migrate
