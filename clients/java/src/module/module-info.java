/** Provides the Java client. The build adds this descriptor to the shaded jar. */
open module io.leasehold.client {
  requires java.logging;
  requires java.naming;
  requires transitive java.sql;
  requires jdk.unsupported;
  requires org.slf4j;
  requires static micrometer.core;

  exports io.leasehold.client;

  uses io.leasehold.client.TransactionFramework;
  uses io.leasehold.client.shaded.grpc.LoadBalancerProvider;
  uses io.leasehold.client.shaded.grpc.NameResolverProvider;

  provides io.leasehold.client.shaded.grpc.LoadBalancerProvider with
      io.leasehold.client.shaded.grpc.internal.PickFirstLoadBalancerProvider;
  provides io.leasehold.client.shaded.grpc.NameResolverProvider with
      io.leasehold.client.shaded.grpc.internal.DnsNameResolverProvider;
}
