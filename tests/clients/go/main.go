// Runs the program of the page with the number in its argument. The test step `lessons` copies this folder's
// files to those of the programs.
package main

import "os"

// The address to which the programs connect.
var url = os.Getenv("NATS_URL")

// Each program adds itself.
var programs = map[string]func(){}

func main() {
	programs[os.Args[1]]()
}
