# redislab drill sentinel -- ruby redis_rb.rb [--fixed]
#
# Counts visits, listens for the new counts, and waits for jobs, until it is killed.
require "redis"

FIXED = ARGV.include?("--fixed")

def connect
  return Redis.new(url: ENV.fetch("REDIS_URL")) unless ENV["REDIS_SENTINELS"]

  sentinels = ENV["REDIS_SENTINELS"].split(",").map do |address|
    host, port = address.split(":")
    { host: host, port: port.to_i }
  end
  Redis.new(url: "redis://#{ENV.fetch("REDIS_MASTER_NAME")}", sentinels: sentinels)
end

def repeat(name)
  Thread.new do
    redis = connect
    loop do
      renew_at = Time.now + 5
      yield redis while Time.now < renew_at
      # A former master may still answer, and redis-rb asks the sentinels only when it connects.
      redis.close if FIXED
    rescue StandardError => error
      warn "#{name}: #{error.inspect}"
      sleep 0.5
    end
  end
end

repeat("write") do |redis|
  redis.publish("{shop}:news", redis.incr("{shop}:visits"))
  sleep 0.2
end

repeat("listen") do |redis|
  if FIXED # a plain subscription has no timeout
    redis.subscribe_with_timeout(3, "{shop}:news") { |on| on.message {} }
  else
    redis.subscribe("{shop}:news") { |on| on.message {} }
  end
end

repeat("take job") { |redis| redis.blpop("{shop}:jobs", timeout: 2) }

sleep
