// Command service is a service under test that knows nothing of the lab. It counts the requests to its port 8080 in Redis.
//
//	REDIS_URL=redis://… REDIS_CA=/ca.crt service   # serves
//	service visit                                  # sends a request to the service in the same container, and prints the answer
package main

import (
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	if len(os.Args) > 1 {
		answer, err := http.Get("http://127.0.0.1:8080")
		if err != nil {
			log.Fatal(err)
		}
		_, _ = io.Copy(os.Stdout, answer.Body)
		return
	}
	c := connect(os.Getenv("REDIS_URL"))
	l, err := net.Listen("tcp", ":8080")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("serving")
	time.AfterFunc(5*time.Minute, func() { os.Exit(0) }) // whatever has become of the test
	log.Fatal(http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n, err := c.Incr(r.Context(), "visits").Result(); err != nil {
			fmt.Fprint(w, "error: ", err)
		} else {
			fmt.Fprint(w, "visits: ", n)
		}
	})))
}

func connect(url string) redis.UniversalClient {
	if o, err := redis.ParseFailoverURL(url); err == nil && o.MasterName != "" {
		return redis.NewFailoverClient(o)
	}
	o, err := redis.ParseClusterURL(url)
	if err != nil {
		log.Fatal(err)
	}
	o.ClusterStateReloadInterval = time.Second
	if o.TLSConfig != nil {
		ca, err := os.ReadFile(os.Getenv("REDIS_CA"))
		if err != nil {
			log.Fatal(err)
		}
		o.TLSConfig.RootCAs, o.TLSConfig.ServerName = x509.NewCertPool(), "" // each node under the name by which it is dialled
		o.TLSConfig.RootCAs.AppendCertsFromPEM(ca)
	}
	return redis.NewClusterClient(o)
}
