package io.leasehold.core.auth;

/** Selects how requests that lack the required permissions are handled. */
public enum AuthMode {
  /** Permissions are not checked, and login is disabled. */
  OFF,
  /** Requests without permission are executed and reported. Users can log in. */
  REPORT_ONLY,
  /** Requests without permission are refused. */
  ON
}
