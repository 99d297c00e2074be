/** A line that somebody draws through the ring splits the cluster. */

import { draw } from './ring.js';

/** What is shorter was a click. In units of the picture. */
const SHORTEST = 60;

/** `onCut` is told the nodes on one side of the line: the side that has fewer. */
export function splitByHand(svg, ring, onCut) {
  const line = draw('line', { class: 'knife' });
  let from = null;
  const placeOf = ({ clientX, clientY }) => new DOMPoint(clientX, clientY).matrixTransform(svg.getScreenCTM().inverse());
  svg.addEventListener('pointerdown', (event) => {
    from = event.button === 0 ? placeOf(event) : null;
  });
  svg.addEventListener('pointermove', (event) => {
    const to = from && placeOf(event);
    if (!to || (!line.isConnected && Math.hypot(to.x - from.x, to.y - from.y) < SHORTEST)) return;
    // From here on no node or link below the mouse is clicked.
    svg.setPointerCapture(event.pointerId);
    for (const [name, value] of Object.entries({ x1: from.x, y1: from.y, x2: to.x, y2: to.y })) line.setAttribute(name, value);
    svg.append(line);
  });
  svg.addEventListener('pointerup', (event) => {
    const nodes = line.isConnected ? ring.besides(from, placeOf(event)) : [];
    line.remove();
    from = null;
    if (nodes.length) onCut(nodes);
  });
  svg.addEventListener('pointercancel', () => {
    line.remove();
    from = null;
  });
}
