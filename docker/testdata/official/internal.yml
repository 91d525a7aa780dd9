# The test adds this file to each example, so that looking up a dead container's name does not leave the machine.
networks:
  default:
    internal: true
