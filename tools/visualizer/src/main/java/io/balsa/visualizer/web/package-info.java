/** Serves the page on which people watch runs. Requests come on threads of their own; each film is made by one. */
@NullMarked
package io.balsa.visualizer.web;

import org.jspecify.annotations.NullMarked;
