// Command tlog reads a node's log with other people's libraries. It checks the checkpoint's signature and a witness's
// cosignature, then every entry against the tiles, and prints how many entries there are.
//
//	tlog URL LOG-KEY WITNESS-KEY
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"filippo.io/torchwood"
	cosignature "github.com/transparency-dev/formats/note"
	"golang.org/x/mod/sumdb/note"
)

func main() {
	ctx := context.Background()
	fetcher := must(torchwood.NewTileFetcher(os.Args[1]))
	keys := note.VerifierList(must(note.NewVerifier(os.Args[2])), must(cosignature.NewVerifierForCosignatureV1(os.Args[3])))
	signed := must(note.Open(must(fetcher.ReadEndpoint(ctx, "checkpoint")), keys))
	if len(signed.Sigs) != 2 {
		log.Fatalf("got %d verified signatures, want 2", len(signed.Sigs))
	}
	tree := must(torchwood.ParseCheckpoint(signed.Text)).Tree
	client := must(torchwood.NewClient(fetcher))
	for index := range tree.N {
		if _, _, err := client.Entry(ctx, tree, index); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(tree.N)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
