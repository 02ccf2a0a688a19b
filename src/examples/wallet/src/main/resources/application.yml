ukehi:
  member-id: ${wallet.member-id}
  members: 1=localhost:25001:25101,2=localhost:25002:25102,3=localhost:25003:25103
  data-dir: data-${wallet.member-id}
  keys.retention: 24h
  keys.limit: 256m
  client.message-timeout: 5s
server:
  address: 127.0.0.1
  port: 2520${wallet.member-id}
spring:
  threads.virtual.enabled: true
  # A request gets the status 400 if it lacks its key or an account, or if its amount has a fraction.
  jackson.deserialization:
    fail-on-null-creator-properties: true
    accept-float-as-int: false
management:
  endpoints.web.exposure.include: health,prometheus
  endpoint.health.show-details: always
