// Package web runs the code of docs/web.md with gunicorn and Express. It tests the recipes, and measures what the users
// of both sites see while a region fails.
//
// Run it as root on an idle machine with `./test slow web`. Add `-run Failover/killed` for one fault. PANGEA_BIN names
// the program to test, by default a build of the working tree.
package web
