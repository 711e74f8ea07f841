// Package service holds the rules of a request to a region, whatever its protocol. Its errors are typed, and the front
// that calls it chooses their status.
//
// A front starts with Service.Begin, and sets the Options of the Request. It then reads within View, or writes after
// WaitForMinVector.
package service
