// This program makes assertions with Antithesis's SDK. It counts its starts in a file, and its
// argument selects an assertion that the second start breaks.
package main

import (
	"log"
	"os"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	_, err := os.Stat("started")
	restarted := err == nil
	if err := os.WriteFile("started", nil, 0o644); err != nil {
		log.Fatal(err)
	}
	assert.Reachable("it starts", nil)
	assert.Sometimes(restarted, "it starts again", nil)
	assert.Always(!restarted || os.Args[1] != "always", "its state is new", map[string]any{"restarted": restarted})
	if restarted && os.Args[1] == "unreachable" {
		assert.Unreachable("it finds an old state", nil)
	}
	time.Sleep(time.Hour)
}
