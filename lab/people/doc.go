// Package people writes the data of persons, erases some of them, and searches the regions for what is left.
//
// A person has records of every class, names, conflicts and kept answers. Each of these things has a marker of its own,
// so a search tells what was found of whom.
package people
