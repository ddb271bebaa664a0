package io.leasehold.server.auth;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.channel.Channel;

/** Maps a client's verified certificate to a user name. */
public interface CertificateUsers {
  /** Maps no certificate to a user. */
  CertificateUsers NONE =
      new CertificateUsers() {
        @Override
        public String userOf(Attributes call) {
          return "";
        }

        @Override
        public String userOf(Channel connection) {
          return "";
        }
      };

  /**
   * Returns the user name; empty if the client presented no certificate, or one without a user
   * name.
   *
   * @param call gRPC attributes of the call and its connection
   */
  String userOf(Attributes call);

  /** As {@link #userOf(Attributes)}, for calls that bypass gRPC. */
  String userOf(Channel connection);
}
