/**
 * Serves metrics and health over plain HTTP on the admin port, and registers the gauges. Uses its
 * own threads, which may block. Entry class: {@link io.leasehold.server.admin.AdminPort}.
 */
@NullMarked
package io.leasehold.server.admin;

import org.jspecify.annotations.NullMarked;
