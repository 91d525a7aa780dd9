package libraries

import (
	"context"
	"net"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"redislab/lab"
)

// shopService describes what protoc would generate: two methods that take an order's ID and return a bool.
func shopService(s store, replicas int) *grpc.ServiceDesc {
	method := func(name string, serve func(ctx context.Context, id string) (bool, error)) grpc.MethodDesc {
		return grpc.MethodDesc{MethodName: name, Handler: func(_ any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			var id wrapperspb.StringValue
			if err := decode(&id); err != nil {
				return nil, err
			}
			ok, err := serve(ctx, id.Value)
			return wrapperspb.Bool(ok), err
		}}
	}
	put := func(ctx context.Context, id string) (bool, error) { return true, s.put(ctx, id, replicas) }
	return &grpc.ServiceDesc{ServiceName: "Shop", Methods: []grpc.MethodDesc{method("Put", put), method("Has", s.has)}}
}

func grpcOrders(t *testing.T, l *lab.Lab) {
	server := grpc.NewServer()
	server.RegisterService(shopService(goRedisStore(newGoRedis(t, l, "client-shop")), replicasPerMaster(l)), nil)
	ln, err := l.Listen("shop")
	if err != nil {
		t.Fatal(err)
	}
	go server.Serve(ln)
	defer server.Stop()
	conn, err := grpc.NewClient("passthrough:///"+ln.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, addr string) (net.Conn, error) {
			return l.Dialer("client-web")(ctx, "tcp", addr)
		}))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	call := func(ctx context.Context, method, id string) (bool, error) {
		var reply wrapperspb.BoolValue
		err := conn.Invoke(ctx, "/Shop/"+method, wrapperspb.String(id), &reply)
		return reply.Value, err
	}
	placeOrders(t, l, store{
		put: func(ctx context.Context, id string, _ int) error {
			_, err := call(ctx, "Put", id)
			return err
		},
		has: func(ctx context.Context, id string) (bool, error) { return call(ctx, "Has", id) },
	})
}

func TestGRPCService(t *testing.T) { survives(t, singleTopology(), grpcOrders) }
