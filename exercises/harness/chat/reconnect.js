// A reconnecting WebSocket client, to paste into the browser's console on the chat's page.
/** @param {{log?: number, after?: number}} position */
// ANCHOR: client
function follow(position = {}, delayMs = 300) {
  const socket = new WebSocket(`ws://${location.host}/chat`);
  socket.onopen = () => {
    socket.send(JSON.stringify({ type: 'join', room: 'darkroom', name: 'Bob', ...position }));
  };
  socket.onmessage = ({ data }) => {
    const event = JSON.parse(data);
    if (event.type === 'joined') {
      position = { log: event.log, after: event.first - 1 };
      delayMs = 300;
    } else if (event.type === 'message') {
      position.after = event.number;
      console.log(`${event.number} ${event.from}: ${event.text}`);
    }
  };
  socket.onclose = () => {
    const jitter = 0.5 + Math.random() / 2;
    setTimeout(() => follow(position, Math.min(2 * delayMs, 5000)), delayMs * jitter);
  };
}
follow();
// ANCHOR_END: client
