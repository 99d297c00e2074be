/**
 * Probes and Prometheus metrics for a node or host: over HTTP with {@link io.balsa.admin.AdminServer}, or as {@link io.balsa.admin.Health}.
 * {@link io.balsa.admin.ServiceProcess} runs a node or host with them as a process.
 */
@NullMarked
package io.balsa.admin;

import org.jspecify.annotations.NullMarked;
