// Package search finds markers in what a region stores and serves: tables, files, pages and logs. A marker is a text
// that occurs nowhere else: a random token, and a number.
package search
